# A client's metrics (KIP-714).
api 72 PushTelemetry versions 0 flexible 0+
request
  clientInstanceId  uuid
  subscriptionId    int32
  terminating       bool   # the client closes, and pushes no more
  compressionType   int8
  metrics           bytes  # OpenTelemetry's MetricsData
response
  throttleTimeMs  int32
  errorCode       int16
