name: account
description: An OUTSCALE account with people on cards, and no private key in the state
runtime: nodejs
main: index.ts
