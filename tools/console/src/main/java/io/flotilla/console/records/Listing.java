package io.flotilla.console.records;

import io.flotilla.client.records.RecordBrowser.Page;
import io.flotilla.console.schemas.ChosenSubjects;
import io.flotilla.console.search.Search;
import io.flotilla.console.web.Formats;
import io.flotilla.console.web.Links;
import io.flotilla.console.web.Visit;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A page of records, with the links that lead on from it.
 *
 * @param forward whether it lists the oldest first
 * @param search what chose the records; it may be empty
 * @param busy whether other searches left this one no time to read
 * @param partitions those that were read, in order
 * @param leftOut how many more were asked for than a page reads
 * @param keyScope where a key is looked up; null if none is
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
        int leftOut,
        KeyLookup.@Nullable Scope keyScope,
        @Nullable String undecoded,
        @Nullable String unmarked) {
    /** Whether a limit on bytes or time, or a missing leader, ended the page before it was full. */
    public boolean stoppedEarly() {
        return page.remaining() > 0 && page.found().size() < RecordPages.MAX_RECORDS;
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
        return page.remaining() == 0
                ? "No " + (forward ? "newer" : "older") + " records"
                : Formats.count(page.remaining(), (forward ? "newer" : "older") + " offset") + " left";
    }

    /** Returns the URL that goes on in the same direction. */
    public String onward(Visit visit) {
        return link(visit, forward, page.next());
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
        String scope = keyScope == null || keyScope.isPartial() ? "" : "all";
        return visit.path() + "/download"
                + visit.link("as", format, "scope", scope, "after", "", "before", "", "tail", "", "seen", "")
                        .substring(visit.path().length());
    }

    /** Returns the part of a query that carries the choice of number types to another page; it starts with an ampersand. */
    public static String numberTypes(Visit visit) {
        return Stream.concat(Stream.of("keys", "values"), ChosenSubjects.PARAMETERS.stream())
                .filter(name -> !visit.text(name).isEmpty())
                .map(name -> "&" + name + "=" + Links.encode(visit.text(name)))
                .collect(Collectors.joining());
    }

    /** Returns the URL that looks up the key in every partition. */
    public String everyPartition(Visit visit) {
        return visit.link("scope", "all", "partition", "", "after", "", "before", "");
    }

    /** Returns the URL of the partitions that follow those of this page. */
    public String nextPartitions(Visit visit) {
        int last = partitions.get(partitions.size() - 1);
        return visit.link("partition", (last + 1) + "-" + (last + leftOut), "after", "", "before", "");
    }

    private static String link(Visit visit, boolean forward, Map<Integer, Long> offsets) {
        String cursor = Cursor.format(offsets);
        return visit.link("after", forward ? cursor : "", "before", forward ? "" : cursor, "tail", "");
    }
}
