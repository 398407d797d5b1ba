# Makes this broker's replica the only voter of its group, unsafely: the way out when a majority is lost for good. Sent by
# `flotilla partition recover`, and by a broker after a restore. Refused unless the replica still is what the sender saw. One that is damaged
# goes on with what comes before the damage.
api 32021 ForceReplica versions 0 flexible 0+ forCommands

request
  topicId       uuid
  partition     int32
  term          int32      # of the replica, as shown; -1: it is not open; -2: another copy was chosen, so it yields
  lastIndex     int64      # of its log, as shown
  highestTerm   int32 tag 0   # among the other replicas; the recovery skips past it

response
  errorCode     int16
  errorMessage  string?    = null
  term          int32      = -1    # in which it leads alone
  highWatermark int64      = -1
