# Puts a broker into maintenance, starts its decommission, or makes it active again, which ends maintenance and cancels a
# decommission. Answered by the metadata leader once the state is committed; the moves follow. Needs ALTER on the cluster.
api 32050 SetBrokerState versions 0 flexible 0+ forCommands onController
request
  brokerId      int32
  state         int8       # see BrokerState: 0 active, 1 maintenance, 2 decommissioning
  expectedState int8     = -1    # the request changes nothing in a broker that is in another state than this or the new one; -1: any
  validateOnly  bool
response
  errorCode     int16      # BROKER_ID_NOT_REGISTERED; INVALID_REQUEST or INVALID_REPLICA_ASSIGNMENT with the reason for a refusal
  errorMessage  string?  = null
  previousState int8
