# Has a partition's leader read and check a few megabytes of its objects. Needs READ on the topic.
api 32072 VerifyRemote versions 0 flexible 0+ forCommands
request
  topic            string
  partition        int32
  offset           int64           # where to continue; 0 at first
response
  errorCode        int16
  errorMessage     string? = null
  nextOffset       int64
  endOffset        int64           # where the partition's objects end
  bytes            int64           # of the batches checked
  problem          string? = null  # an object before nextOffset is missing or corrupt
