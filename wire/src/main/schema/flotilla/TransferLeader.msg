# Asks the leader of a partition to hand over to another replica. Private to brokers.
api 32012 TransferLeader versions 0 flexible 0+

request
  topicId       uuid
  partition     int32
  target        int32      # node id of the replica that is to lead
  probe         bool  tag 0   # sent to the target instead: REPLICA_NOT_AVAILABLE if it should not lead now
  reason        string tag 1  # for the log

response
  errorCode     int16
