# A group coordinator asks a partition's leader how far committed offsets are behind.
api 32035 MeasureLag versions 0 flexible 0+

request
  positions  []Position
    topicId         uuid
    partition       int32
    offset          int64
    wantsTimestamp  bool          # costs a read of the batch at the offset
    shareGroup      string tag 0  # whose start offset this is, or empty
    sinceMs         int64 = -1 tag 1  # instead of an offset: the group has no commit, and has read the partition since this time
    knownOffset     int64 = -1 tag 2  # firstOffset of an earlier answer, where the search resumes
    knownTimestamp  int64 = -1 tag 3  # of the record there, if that was stable

response
  errorCode  int16
  lags       []Lag                # one for each position
    records         int64  = -1   # offsets up to the high watermark; -1 if this broker does not lead the partition
    timestamp       int64  = -1   # of the first batch of records at or after the offset; -1 if there is none
    queue           Queue  tag 0  # for a share group, as in DescribeQueue
      inFlight           int64
      backingOff         int64
      delayed            int64
      undeliverable      int64
      locksFull          bool
      retentionTooShort  bool
      expiredLocks       int64 tag 0
    extent          Extent tag 1
      firstOffset   int64  = -1   # no record to read lies between the position and it; -1 if the position is unknown
      startOffset   int64  = -1
      stableOffset  int64  = -1
      endOffset     int64  = -1   # the high watermark
