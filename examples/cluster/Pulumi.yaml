name: cluster
description: A whole cluster of ha-kubernetes, and an object of this program in it
main: index.ts
runtime:
  name: nodejs
