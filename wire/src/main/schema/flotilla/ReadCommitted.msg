# Committed entries of a partition as they lie in the log of the broker asked, Raft's own among them, whatever its role: for
# repairs. Private to brokers.
api 32030 ReadCommitted versions 0 flexible 0+

request
  topicId       uuid
  partition     int32
  firstIndex    int64      # the first batch wanted begins with this entry
  maxBytes      int32      # no more than this, but at least one batch
  uncommitted   bool tag 0 # later entries are wanted too: the sender checks that they match its log

response
  errorCode     int16      # OFFSET_OUT_OF_RANGE: not there, or not known there to be committed
  records       records?
  committedIndex int64 = -1 tag 0   # later entries may be of another history; -1 from a broker that sends only committed ones
  startOffset   int64 tag 1   # with OFFSET_OUT_OF_RANGE: it has no earlier records on its disk
