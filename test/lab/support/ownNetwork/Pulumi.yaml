name: ha-kubernetes
description: A cluster whose program installs the pod network itself, for the tests.
runtime: nodejs
main: index.ts
