package io.flotilla.console.web;

import java.util.List;

/**
 * One page of a long list, chosen by the parameter {@code page}.
 *
 * @param number counted from 1
 * @param total the length of the whole list
 */
public record Paging<T>(List<T> items, int number, int total) {
    public static final int SIZE = 50;

    /** Cuts out the requested page, or the nearest that exists. */
    public static <T> Paging<T> of(Visit visit, List<T> all) {
        int number = (int) Math.min(visit.number("page", 1, Integer.MAX_VALUE).orElse(1), pages(all.size()));
        int from = (number - 1) * SIZE;
        return new Paging<>(all.subList(from, Math.min(from + SIZE, all.size())), number, all.size());
    }

    private static int pages(int total) {
        return Math.max(1, (total + SIZE - 1) / SIZE);
    }

    public int pages() {
        return pages(total);
    }

    /** Returns the same page with other items, such as the details of these. */
    public <U> Paging<U> with(List<U> others) {
        return new Paging<>(others, number, total);
    }
}
