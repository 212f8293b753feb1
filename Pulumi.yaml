# Portcullis is a library. This file only makes a clone a Pulumi project for README's program, so that you can deploy
# it to your own account without installing the package: see examples/outscale/README.md.
name: portcullis-quickstart
description: An OUTSCALE account that only opens to client certificates
runtime:
  name: nodejs
  options:
    typescript: false
    nodeargs: "--import tsx"
main: examples/outscale/index.ts
