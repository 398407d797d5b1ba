# Adds partitions to topics; count is the new total.
api 37 CreatePartitions versions 0-3 flexible 2+ onController

request
  topics         []Topic
    name         string
    count        int32
    assignments  []Assignment?  # null to let the broker place them
      brokerIds  []int32
  timeoutMs      int32
  validateOnly   bool

response
  throttleTimeMs  int32
  results         []Topic
    name          string
    errorCode     int16
    errorMessage  string?  = null
