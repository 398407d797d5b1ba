# Has any broker read and check the next part of what a restore of its cluster would read. Needs DESCRIBE on the cluster or the topic.
api 32077 VerifyBackup versions 0 flexible 0+ forCommands
request
  topicId          uuid            # zero for the cluster's state and its groups' progress
  partition        int32
  offset           int64           # where to continue; 0 at first
response
  errorCode        int16
  errorMessage     string? = null
  nextOffset       int64
  endOffset        int64           # where a restore would end
  bytes            int64           # of the batches checked
  problems         []string        # name missing and corrupt objects
  progress         string tag 30   # as in RestoreTopic
