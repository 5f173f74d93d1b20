apiVersion: v2
name: pharos
description: A message queue that speaks Apache RocketMQ's protocols
type: application
version: 0.1.0
kubeVersion: ">=1.25.0-0"
