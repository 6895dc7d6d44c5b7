apiVersion: v2
name: signalbox
description: An agent gateway on any number of nodes and one PostgreSQL
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.27.0-0"
