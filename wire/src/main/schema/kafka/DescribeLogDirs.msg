# Log directories with what each partition takes; 3 adds an error as a whole, 4 the size of the disk.
api 35 DescribeLogDirs versions 1-5 flexible 2+

request
  topics        []Topic?  # null for all
    topic       string
    partitions  []int32
  includeLoad   bool  2+ tag 10000 ignorable   # Flotilla's own, for other brokers and `cluster health`

response
  throttleTimeMs        int32
  errorCode             int16        3+ ignorable
  results               []LogDir
    errorCode           int16
    logDir              string
    topics              []Topic
      name              string
      partitions        []Partition
        partitionIndex  int32
        partitionSize   int64
        offsetLag       int64
        isFutureKey     bool
    totalBytes          int64        4+ = -1 ignorable
    usableBytes         int64        4+ = -1 ignorable
    isCordoned          bool         5+ ignorable
    isSlow              bool         2+ tag 10000 ignorable   # much slower than its peers; this and what follows only with includeLoad
    bytesPerSecond      int64        2+ tag 10001 ignorable   # the write speed that the disk has shown, or 0
    syncNanos           int64        2+ tag 10002 ignorable
    saturatedPercent    int32        2+ tag 10003 ignorable   # of the last second, in which writes waited for the disk
    device              int64        2+ tag 10004 ignorable   # the same for a broker's directories on one file system; 0 if unknown
    failedMoves         int32        2+ tag 10005 ignorable   # recent moves to this directory that failed in a row
    moveFailure         string       2+ tag 10006 ignorable   # why the last of them failed
    isBackingOff        bool         2+ tag 10007 ignorable   # the balancer must send no replica here yet
    keptFreeBytes       int64        2+ = -1 tag 10008 ignorable   # what moves must leave free: the reserve, or the part above the ceiling
