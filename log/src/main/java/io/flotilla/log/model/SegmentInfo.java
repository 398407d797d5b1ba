package io.flotilla.log.model;

/**
 * A segment as retention sees it.
 *
 * @param baseOffset offset of its first record
 * @param nextOffset offset after its last record
 * @param sizeInBytes length of its log file
 * @param newestMs the largest record timestamp; if no record has one from 1970 on, when records last came
 */
public record SegmentInfo(long baseOffset, long nextOffset, long sizeInBytes, long newestMs) {}
