# Has any broker read and check the next part of what a restore of its cluster would read. Needs DESCRIBE on the cluster or the topic.
api 32077 VerifyBackup versions 0 flexible 0+ forCommands
request
  topicId          uuid            # zero for the cluster's state and its groups' progress
  partition        int32
  offset           int64           # where to continue; 0 at first
  onlyErasure      bool tag 0      # instead, have the partition's leader find the objects with records below its log start
response
  errorCode        int16
  errorMessage     string? = null
  nextOffset       int64
  endOffset        int64           # where a restore would end
  bytes            int64           # of the batches checked
  problems         []string        # name missing and corrupt objects
  progress         string tag 30   # as in RestoreTopic
  logStartOffset   int64 = -1 tag 0  # with onlyErasure
  remnants         []Remnant tag 1 # the objects with records below it, by the reason for which they stay
    reason         string          # such as UNDO_WINDOW
    description    string          # the same in words
    objects        int32
    key            string          # of the one that stays longest
    untilMs        int64           # when that one is gone at the latest; -1 if nothing limits it
