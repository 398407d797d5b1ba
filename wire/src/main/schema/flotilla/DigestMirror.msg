# Has a mirror partition's leader read about a megabyte of its own log or of the source's, and return a digest of each record.
# The digests are keyed with a secret of the broker and end where the copy ends, so nobody can test a guess against them.
# Needs DESCRIBE on the cluster and READ on the topic.
api 32082 DigestMirror versions 0 flexible 0+ forCommands
request
  link            string
  topic           string
  partition       int32
  source          bool             # which side to read
  offset          int64            # where to read; -1 asks for the bounds instead
response
  errorCode       int16
  errorMessage    string? = null
  pauseMs         int32            # above 0: the link's rate limit allowed no read; ask again after this time
  startOffset     int64            # the bounds of the side
  stableOffset    int64
  highWatermark   int64
  copiedOffset    int64            # where the copy ends: the mirror's high watermark, or the offset of its promotion
  compacted       bool             # whether the mirror is
  secretId        int64            # only digests with the same id can be compared
  nextOffset      int64            # where to continue
  digests         []Digest         # in offset order, without transaction markers
    offset        int64
    flags         int8             # 1 aborted, 2 without a key, 4 without a value, 8 log append time
    timestamp     int64
    key           int64            # equal for equal keys of a partition; the other digests also depend on the offset
    value         int64
    headers       int64
  withheldEnd     int64 tag 0      # the offsets from copiedOffset to here were copied, but wait for a cut, or a failover has removed records among them
