// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.queue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A connection to an SQLite file, on which all values are text. An error of the database is unchecked, and stops the group. */
final class Sql implements AutoCloseable {
    private final Connection connection;

    /** Receives the rows of a result. */
    interface Rows {
        void accept(List<String> row) throws IOException;
    }

    Sql(Path file) {
        try {
            connection = DriverManager.getConnection("jdbc:sqlite:" + file.toUri());
        } catch (SQLException e) {
            throw new IllegalStateException("cannot open " + file + ": " + e.getMessage(), e);
        }
    }

    void run(String statement, Object... arguments) {
        query(statement, row -> {}, arguments);
    }

    /** The first value of the result; empty if there is no row. */
    String value(String statement, Object... arguments) {
        List<String> values = new ArrayList<>();
        query(statement, values::addAll, arguments);
        return values.isEmpty() ? "" : values.getFirst();
    }

    void query(String statement, Rows rows, Object... arguments) {
        try (PreparedStatement prepared = connection.prepareStatement(statement)) {
            for (int i = 0; i < arguments.length; i++) {
                prepared.setObject(i + 1, arguments[i]);
            }
            if (prepared.execute()) {
                read(prepared.getResultSet(), rows);
            }
        } catch (SQLException e) {
            throw new IllegalStateException(e.getMessage() + " in: " + statement, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void read(ResultSet result, Rows rows) throws SQLException, IOException {
        while (result.next()) {
            List<String> row = new ArrayList<>();
            for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                row.add(result.getString(column));
            }
            rows.accept(row);
        }
    }

    @Override
    public void close() {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
