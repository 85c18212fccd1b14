package dev.quorate.benchmarks.compare;

import static dev.quorate.benchmarks.report.Text.decimal;
import static dev.quorate.benchmarks.report.Text.format;

import dev.quorate.benchmarks.load.Margin;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A fixed rate for all stores: operations a second, or if it is relative a part of Quorate's maximum. */
record Rate(double value, boolean relative) {
    /** That workload at this rate. The maximum matters only for a relative one. */
    Workload applyTo(Workload workload, double maximum) {
        double perSecond = relative ? Math.max(1, Math.round(value * maximum)) : value;
        String origin = relative ? format(" (%s %% of %,.0f)", decimal(100 * value), maximum) : "";
        return new Workload(
                workload.name() + ", " + decimal(perSecond) + " a second" + origin,
                workload.mix(),
                workload.keys(),
                perSecond);
    }

    static final class Converter implements ITypeConverter<Rate> {
        @Override
        public Rate convert(String text) {
            if (text.endsWith("%")) {
                return new Rate(new Margin.Percent().convert(text), true);
            }
            if (!text.matches("[0-9]+")) {
                throw new TypeConversionException(
                        "'" + text + "' is neither a whole number, such as 1000, nor a percentage, such as 5%");
            }
            return new Rate(Double.parseDouble(text), false);
        }
    }
}
