# Appends one batch to the schema registry's topic, if the log still ends where the sender read it. Private to brokers.
api 32091 AppendStateLog versions 0 flexible 0+

request
  topicId       uuid
  brokerId      int32
  endOffset     int64
  batch         bytes      # empty to give up the sender's turn

response
  # NONE: committed. OFFSET_OUT_OF_RANGE: not appended, and it is now the sender's turn. NOT_LEADER_OR_FOLLOWER: not appended.
  # Any other: the batch may or may not be committed.
  errorCode     int16
  errorMessage  string?
