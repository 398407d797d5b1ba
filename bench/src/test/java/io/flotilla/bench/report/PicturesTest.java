package io.flotilla.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.StringReader;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

class PicturesTest {
    private static Element parsed(String svg) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(svg)))
                .getDocumentElement();
    }

    private static Element withTooltip(Element svg, String name, String beginning) {
        NodeList elements = svg.getElementsByTagName(name);
        for (int i = 0; i < elements.getLength(); i++) {
            if (elements.item(i).getTextContent().startsWith(beginning)) {
                return (Element) elements.item(i);
            }
        }
        throw new AssertionError("no " + name + " '" + beginning + "'");
    }

    private static double number(Element element, String attribute) {
        return Double.parseDouble(element.getAttribute(attribute));
    }

    @Test
    void powersOfTenAreEvenlySpacedInLogarithmicCharts() throws Exception {
        LineCharts charts = LineCharts.logarithmic("Latency", "records/s");
        charts.add("p99", Map.of("Flotilla", new TreeMap<>(Map.of(1.0, 5.0, 2.0, 50.0, 3.0, 500.0))));

        Element svg = parsed(charts.svg());

        double low = number(withTooltip(svg, "circle", "1: 5"), "cy");
        double middle = number(withTooltip(svg, "circle", "2: 50"), "cy");
        double high = number(withTooltip(svg, "circle", "3: 500"), "cy");
        assertThat(low - middle).isPositive().isCloseTo(middle - high, within(0.2));
    }

    @Test
    void curvesRiseWithTheirValuesOnALogarithmicAxis() throws Exception {
        LineCharts charts = new LineCharts("By partitions", "partitions");
        SortedMap<Double, Double> curve = new TreeMap<>(Map.of(1.0, 10.0, 10.0, 20.0, 100.0, 40.0));
        charts.add("mb_s, MB/s", Map.of("Flotilla", curve));

        Element svg = parsed(charts.svg());

        Element first = withTooltip(svg, "circle", "1: 10");
        Element second = withTooltip(svg, "circle", "10: 20");
        Element third = withTooltip(svg, "circle", "100: 40");
        double step = number(second, "cx") - number(first, "cx");
        assertThat(number(third, "cx") - number(second, "cx")).isEqualTo(step);
        assertThat(number(third, "cy")).isLessThan(number(second, "cy")).isLessThan(number(first, "cy"));
    }

    @Test
    void scalesEndAtRoundNumbers() {
        assertThat(LineCharts.roundedUp(0)).isEqualTo(1);
        assertThat(LineCharts.roundedUp(37)).isEqualTo(40);
        assertThat(LineCharts.roundedUp(0.051)).isEqualTo(0.08);
        assertThat(LineCharts.roundedUp(900)).isEqualTo(1000);
    }
}
