apiVersion: v2
name: millrace
description: A distributed message log that speaks the Kafka protocol
type: application
version: 1.4.0
appVersion: "1.4.0"
