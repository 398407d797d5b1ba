# The checksum of a range of a partition's committed entries, as they are read from disk by the broker asked, to compare
# replicas: they are the same bytes everywhere, except where compaction has been. For brokers and for `flotilla partition verify`.
api 32031 RangeChecksum versions 0 flexible 0+ forCommands

request
  topicId       uuid
  partition     int32
  firstIndex    int64      # the first batch begins with this entry; 0: with the first there is
  lastIndex     int64      # the last batch ends with this entry; -1: as many whole batches as fit
  maxBytes      int32      # most bytes of a range whose end is not given

response
  errorCode     int16      # KAFKA_STORAGE_ERROR: damaged. OFFSET_OUT_OF_RANGE: not all there, or not known to be committed
  errorMessage  string?    = null
  startIndex    int64      = -1    # first entry there is
  commitIndex   int64      = -1    # last entry known to be committed
  durableIndex  int64      = -1    # last entry known to be committed that is durable here; -1 if this is not, or not yet again, a full member
  repairing     bool               # something here is damaged that is not repaired yet
  alteredIndex  int64      = -1    # compaction may have changed entries up to this one: other replicas may hold other bytes
  cleanedIndex  int64      = -1 tag 0   # compaction has removed here what later entries up to this one make obsolete
  membersIndex  int64      = -1 tag 1   # entry from which on the members are those that are in force here
  voters        []int32    tag 2        # the voters among those members; empty if this is not a full member
  firstIndex    int64      = -1
  lastIndex     int64      = -1    # firstIndex - 1: nothing more is committed
  firstOffset   int64      = -1    # records in the range have offsets from this one
  endOffset     int64      = -1    # to before this one
  bytes         int64
  checksum      int64              # CRC-32 in the upper half, CRC-32C in the lower
