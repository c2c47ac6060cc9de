name: ha-kubernetes
description: Two commands under the lock, for the tests.
runtime: nodejs
main: index.ts
