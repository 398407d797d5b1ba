package io.flotilla.broker.mirror.link;

import io.flotilla.broker.env.Futures;
import io.flotilla.broker.mirror.source.SourceException;
import io.flotilla.broker.request.ApiException;
import io.flotilla.wire.message.DescribeMirrorsResponse.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects what one round of a link did not copy, and what its promotions wait for. */
final class Notices {
    private static final int MAX_PER_KIND = 100;

    /** In the order of importance. */
    enum Kind {
        PROMOTION,
        TOPIC,
        SETTING,
        GROUP,
        ACL
    }

    private final SortedMap<Kind, List<Notice>> kept = new TreeMap<>();
    private final SortedMap<Kind, Integer> omitted = new TreeMap<>();

    void add(Kind kind, String name, String reason) {
        List<Notice> ofKind = kept.computeIfAbsent(kind, first -> new ArrayList<>());
        if (ofKind.size() < MAX_PER_KIND) {
            ofKind.add(notice(kind, name, reason));
        } else {
            omitted.merge(kind, 1, Integer::sum);
        }
    }

    List<Notice> toList() {
        List<Notice> all = new ArrayList<>();
        kept.forEach((kind, notices) -> {
            all.addAll(notices);
            if (omitted.containsKey(kind)) {
                all.add(notice(kind, "*", omitted.get(kind) + " more are not listed"));
            }
        });
        return List.copyOf(all);
    }

    private static Notice notice(Kind kind, String name, String reason) {
        return new Notice(kind.name().toLowerCase(Locale.ROOT), name, reason);
    }

    /** Returns a sentence for the operator about a failure. */
    static String explain(Throwable failure) {
        return Futures.cause(failure) instanceof ApiException known
                ? String.valueOf(known.getMessage())
                : SourceException.of(failure).getMessage();
    }
}
