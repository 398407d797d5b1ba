apiVersion: v2
name: flotilla
description: A message log broker that speaks the Kafka protocol and replicates each partition with Raft
type: application
version: 0.9.0
appVersion: 0.9.0
kubeVersion: ">=1.27.0-0"
keywords: [kafka, raft, streaming]
