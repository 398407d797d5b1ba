# Which metrics a client should push, and how often (KIP-714).
api 71 GetTelemetrySubscriptions versions 0 flexible 0+
request
  clientInstanceId  uuid  # zero asks for a new one
response
  throttleTimeMs            int32
  errorCode                 int16
  clientInstanceId          uuid
  subscriptionId            int32
  acceptedCompressionTypes  []int8    # the preferred one first
  pushIntervalMs            int32
  telemetryMaxBytes         int32
  deltaTemporality          bool
  requestedMetrics          []string  # prefixes of names; * alone for all
