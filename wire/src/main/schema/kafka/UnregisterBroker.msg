# Has the cluster forget a broker that is gone for good (KIP-631).
api 64 UnregisterBroker versions 0 flexible 0+ onController

request
  brokerId        int32

response
  throttleTimeMs  int32
  errorCode       int16
  errorMessage    string?
