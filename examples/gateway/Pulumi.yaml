name: gateway
description: An application that is served by HTTPS, through Traefik and the Gateway API
main: index.ts
runtime:
  name: nodejs
