apiVersion: v2
name: millrace
description: A distributed message log that speaks the Kafka protocol
type: application
version: 2.0.0
appVersion: "2.0.0"
