# Has a partition's leader compare a range of offsets with the topic's Iceberg table.
api 32126 VerifyTable versions 0 flexible 0+ forCommands
request
  topic            string
  partition        int32
  offset           int64    # below the log's start: from there
  maxOffsets       int32    # the leader may compare fewer
  endOffset        int64    # where the sender will stop; a range that ends there, or at tableOffset, also counts the rows past tableOffset
response
  errorCode        int16
  errorMessage     string
  startOffset      int64
  nextOffset       int64
  tableOffset      int64    # the first offset that the table does not claim to have
  lastStableOffset int64
  equal            int64    # records with exactly one row, which matches
  compacted        int64    # rows whose record compaction has removed
  differences      []Difference
    kind           string   # missing, doubled, extra or changed
    count          int64
    firstOffset    int64
