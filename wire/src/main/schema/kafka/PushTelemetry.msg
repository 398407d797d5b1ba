# A client's metrics (KIP-714).
api 72 PushTelemetry versions 0 flexible 0+
request
  clientInstanceId  uuid
  subscriptionId    int32
  terminating       bool   # the client closes, and pushes no more
  compressionType   int8
  metrics           bytes? # OpenTelemetry's MetricsData. Not nullable in Kafka, but librdkafka 2.6 sends null if it has none
response
  throttleTimeMs  int32
  errorCode       int16
