name: python
description: A whole cluster of ha-kubernetes, and an object of this program in it
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: venv
