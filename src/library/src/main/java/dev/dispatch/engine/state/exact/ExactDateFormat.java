package dev.dispatch.engine.state.exact;

import java.text.FieldPosition;
import java.text.ParsePosition;
import java.text.SimpleDateFormat;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Calendar;
import java.util.Date;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes a date in the application's format if that format loses nothing, and otherwise in ISO 8601. Reads both. */
@SuppressWarnings("JavaUtilDate") // states may have them
final class ExactDateFormat extends SimpleDateFormat {
    private static final DateTimeFormatter ISO = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSxxx", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** Ends with +00:00 instead of Z, because an application's format may have a literal Z after a local time. */
    private static final Pattern WRITTEN_AS_ISO = Pattern.compile("[-+\\d]+T[:\\d]{8}\\.\\d{3}\\+00:00");

    ExactDateFormat(SimpleDateFormat application) {
        super(application.toPattern(), application.getDateFormatSymbols());
        setCalendar((Calendar) application.getCalendar().clone());
        setNumberFormat(application.getNumberFormat());
    }

    @Override
    public StringBuffer format(Date date, StringBuffer target, FieldPosition position) {
        int start = target.length();
        Date copy = parse(super.format(date, target, position).substring(start), new ParsePosition(0));
        if (copy == null || copy.getTime() != date.getTime()) {
            target.replace(start, target.length(), ISO.format(Instant.ofEpochMilli(date.getTime())));
        }
        return target;
    }

    @Override
    public @Nullable Date parse(String text, ParsePosition position) {
        if (!WRITTEN_AS_ISO.matcher(text).matches()) {
            return super.parse(text, position);
        }
        position.setIndex(text.length());
        return Date.from(ISO.parse(text, Instant::from));
    }
}
