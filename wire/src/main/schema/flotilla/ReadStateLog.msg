# Committed records of the schema registry's topic, from its leader, once a quorum has confirmed the leadership. Private to brokers.
api 32090 ReadStateLog versions 0 flexible 0+

request
  topicId       uuid
  offset        int64

response
  errorCode     int16      # NOT_LEADER_OR_FOLLOWER
  startOffset   int64      # the log's
  endOffset     int64      # after every record that was committed when the request arrived
  maxBatchBytes int32      # what an append may have
  batches       bytes      # whole batches from the one that holds the offset, or from the log's start; empty at the end
