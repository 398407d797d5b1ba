# One step of a cut, which the metadata leader takes with the brokers that lead; see docs/internals/cuts.md. Format version 9.
api 32041 TakeCut versions 0 flexible 0+

request
  cutId            int64
  step             int8            # 0 hold commits, 1 read offsets, 2 mark logs, 3 release, 4 poll uploads, 5 the cut is saved

response
  errorCode        int16
  coordinators     []Coordinator   # steps 0, 1 and 3: those that took part
    topicId        uuid
    partition      int32
    highWatermark  int64           # step 1: after the read
  offsets          []Offset        # step 1
    group          string
    topicId        uuid
    partition      int32
    offset         int64
    metadata       string
    shared         bool
  marks            []Mark          # step 2; the fields are those of SavedCut
    topicId        uuid
    partition      int32
    startOffset    int64
    stableOffset   int64
    endOffset      int64
    term           int32
    transactional  bool
  uploading        string? = null  # step 4: what an upload waits for; null once the store has all of this broker's marks
  failure          string? = null  # why the cut is void
