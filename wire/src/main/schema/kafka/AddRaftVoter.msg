# Makes a replica a voter of the metadata group (KIP-853).
api 80 AddRaftVoter versions 0-1 flexible 0+ onController

request
  clusterId         string?
  timeoutMs         int32
  voterId           int32
  voterDirectoryId  uuid
  listeners         []Listener
    name            string
    host            string
    port            uint16
  ackWhenCommitted  bool        1+ = true

response
  throttleTimeMs  int32
  errorCode       int16
  errorMessage    string?
