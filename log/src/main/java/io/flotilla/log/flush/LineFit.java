package io.flotilla.log.flush;

import org.jspecify.annotations.NullMarked;

/** A least-squares line through points whose weight fades with age. Not thread-safe. */
@NullMarked
final class LineFit {
    private double weight;
    private double meanX;
    private double meanY;

    // Weighted sums of the products of deviations from the means.
    private double sumXx;
    private double sumXy;

    void add(double x, double y) {
        double deviation = x - meanX;
        weight++;
        meanX += deviation / weight;
        meanY += (y - meanY) / weight;
        sumXx += deviation * (x - meanX);
        sumXy += deviation * (y - meanY);
    }

    /** Halves the weight of all points so far. */
    void fade() {
        weight /= 2;
        sumXx /= 2;
        sumXy /= 2;
    }

    /** Returns 0 while all points have the same x. */
    double slope() {
        return sumXx > 0 ? sumXy / sumXx : 0;
    }
}
