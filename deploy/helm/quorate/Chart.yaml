apiVersion: v2
name: quorate
description: A distributed key-value store, with a controller that bootstraps, restarts and scales it
type: application
version: 1.5.0
appVersion: 1.5.0
