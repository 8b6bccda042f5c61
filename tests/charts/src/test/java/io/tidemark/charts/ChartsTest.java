// SPDX-License-Identifier: Apache-2.0
package io.tidemark.charts;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.charts.SvgCanvas.Point;
import java.io.StringReader;
import java.util.List;
import java.util.stream.DoubleStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class ChartsTest {
    @Test
    void scalesKeepEveryValueOnTheAxis() {
        Scale upwards = Scale.logarithmic(1, 100, 300, 100);

        assertThat(DoubleStream.of(1, 10, 100, 1e9, 0, -1, Double.NaN)
                        .map(upwards::at)
                        .mapToLong(Math::round))
                .containsExactly(300L, 200L, 100L, 100L, 300L, 300L, 300L);
        assertThat(Scale.linear(0, 10, 20, 40).at(5)).isEqualTo(30);
        assertThat(Scale.linear(0, 0, 20, 40).at(0)).isEqualTo(20);
    }

    @Test
    void labelsAndStylesStayText() throws Exception {
        String label = "<a> & 'b' \"c\" %s";
        Point origin = new Point(0, 0);
        SvgCanvas canvas = new SvgCanvas(10, 10);
        canvas.text(1, 1, "start", label);
        canvas.rectangle(origin, origin, label, label);
        canvas.path(List.of(origin), label);
        canvas.line(0, 0, 1, 1, label);
        canvas.dot(0, 0, label);

        Document svg = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(canvas.toSvg())));

        assertThat(svg.getDocumentElement().getTextContent().strip().lines()).containsExactly(label, label);
        assertThat(svg.getElementsByTagName("*").getLength()).isEqualTo(7);
    }
}
