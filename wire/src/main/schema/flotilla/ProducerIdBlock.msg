# A block of producer ids that nobody else was or will be given; asked of the metadata leader. Private to brokers.
api 32011 ProducerIdBlock versions 0 flexible 0+ onController

request
  brokerId      int32

response
  errorCode     int16
  errorMessage  string?    = null
  firstId       int64      = -1
  count         int32
