node_taints:
  - example.com/gpu=true:NoSchedule
ansible_become_password: !vault |
  $ANSIBLE_VAULT;1.1;AES256
  3031
