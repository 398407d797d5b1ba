package io.flotilla.console.records;

import io.flotilla.client.records.RecordBrowser.Page;
import io.flotilla.console.search.Search;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Visit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A page of records, with the links that lead on from it.
 *
 * @param forward whether it lists the oldest first
 * @param search what chose the records; it may be empty
 * @param busy whether other searches left this one no time to read
 * @param partitions those that were read
 * @param skipped how many of the partitions that were asked for come before these
 * @param leftOut how many come after these
 * @param undecoded why some records that name a schema stayed bytes; null if none did
 * @param unmarked why records that are not encoded have no mark; null if they have
 */
public record Listing(
        Page page,
        boolean forward,
        Search search,
        boolean busy,
        Rendering rendering,
        Columns columns,
        List<Integer> partitions,
        int skipped,
        int leftOut,
        @Nullable String undecoded,
        @Nullable String unmarked) {
    /** Whether {@link #onward} leads anywhere. A search goes on with the partitions that this page left out. */
    public boolean goesOn() {
        return page.remaining() > 0 || (leftOut > 0 && !search.isEmpty());
    }

    /** Says how far the page got. */
    public String summary() {
        String order = forward ? "oldest first" : "newest first";
        if (search.isEmpty()) {
            return page.found().isEmpty()
                    ? "Records"
                    : Formats.count(page.found().size(), "record") + ", " + order;
        }
        int matches = page.found().size();
        return "%s in %s, %s"
                .formatted(
                        matches + (matches == 1 ? " match" : " matches"),
                        Formats.count(page.covered(), "offset"),
                        order);
    }

    /** Says what lies ahead. */
    public String rest() {
        if (page.remaining() == 0 && goesOn()) {
            return Formats.count(leftOut, "partition") + " left";
        }
        return page.remaining() == 0
                ? "No " + (forward ? "newer" : "older") + " records"
                : Formats.count(page.remaining(), (forward ? "newer" : "older") + " offset") + " left";
    }

    /** Returns the URL that goes on in the same direction. */
    public String onward(Visit visit) {
        return page.remaining() > 0 ? link(visit, forward, page.next()) : nextPartitions(visit);
    }

    /** Returns the URL that reads the other way from where this page began. */
    public String back(Visit visit) {
        return link(visit, !forward, page.began());
    }

    /** Returns the URL with which a live tail asks for what is newer than this page. */
    public String poll(Visit visit) {
        return visit.link("seen", busy ? visit.text("seen") : Cursor.format(page.began()));
    }

    /** Returns the partitions for which no leader answered. */
    public List<Integer> leaderless() {
        return page.unavailable().entrySet().stream()
                .filter(partition -> partition.getValue().isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns why other partitions could not be read, a sentence for each. */
    public List<String> causes() {
        return page.unavailable().values().stream()
                .filter(cause -> !cause.isEmpty())
                .map(Formats::sentence)
                .toList();
    }

    /** Returns the URL of the first step of a download, which covers all pages. */
    public String download(Visit visit, String format) {
        return visit.path() + "/download"
                + visit.link("as", format, "skip", "", "after", "", "before", "", "tail", "", "seen", "")
                        .substring(visit.path().length());
    }

    /** Returns the URL of the partitions that follow those of this page. */
    public String nextPartitions(Visit visit) {
        return visit.link("skip", "" + (skipped + partitions.size()), "after", "", "before", "");
    }

    private static String link(Visit visit, boolean forward, Map<Integer, Long> offsets) {
        String cursor = Cursor.format(offsets);
        return visit.link("after", forward ? cursor : "", "before", forward ? "" : cursor, "tail", "");
    }
}
