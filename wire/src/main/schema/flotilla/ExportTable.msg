# The committer of a topic's Iceberg table tells a broker the table's offsets, asks it to export partitions from there, and collects
# the finished exports. The broker answers at once. Private to brokers.
api 32120 ExportTable versions 0 flexible 0+

request
  topicId       uuid
  table         string     # namespace.name
  tableId       uuid
  offsets       []int64    # by partition, the first offset that the table lacks; -1 for the log's start
  partitions    []int32    # to export, unless the broker is doing or has done so
  backlog       bool       # prefer more threads to fewer files
  leaderEpochs  []int32 tag 5   # by partition, of the export that reached the offset; -1 or missing if unknown

response
  errorCode     int16
  errorMessage  string?
  running       bool       # more exports will follow
  exports       []Export   # each is committed whole or not at all
    startedMs     int64
    ranges        []Range
      partition     int32
      from          int64  # as in the request
      to            int64  # exclusive
      skipped       int64  # offsets in the range that the log no longer had
      stableOffset  int64  # the last stable offset when the export began
      errorRows     int64  tag 0  # rows whose _error is set
      leaderEpoch   int32 = -1 tag 5   # of the exporting leader
      divergedOffset int64 = -1 tag 6  # if not -1, the log lost the table's records from here on, and the range is empty
    files         []File   # together they hold the ranges' records
      json          bytes  # as in Iceberg's REST protocol
    problem       string?  # why ranges are missing or end early
