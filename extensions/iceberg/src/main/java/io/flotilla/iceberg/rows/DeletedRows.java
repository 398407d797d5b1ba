package io.flotilla.iceberg.rows;

import io.flotilla.iceberg.parquet.ParquetRows;
import org.apache.iceberg.DeleteFile;
import org.apache.iceberg.FileScanTask;
import org.apache.iceberg.MetadataColumns;
import org.apache.iceberg.Schema;
import org.apache.iceberg.StructLike;
import org.apache.iceberg.data.DeleteFilter;
import org.apache.iceberg.data.DeleteLoader;
import org.apache.iceberg.deletes.Deletes;
import org.apache.iceberg.deletes.PositionDeleteIndex;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.io.CloseableIterable;
import org.apache.iceberg.io.FileIO;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.util.StructLikeSet;

/** Hides the rows of a data file that an engine has deleted with delete files. Iceberg's own loader of those needs Hadoop. */
final class DeletedRows extends DeleteFilter<StructLike> implements DeleteLoader {
    private static final Schema POSITIONS =
            new Schema(MetadataColumns.DELETE_FILE_PATH, MetadataColumns.DELETE_FILE_POS);

    private final FileIO io;

    DeletedRows(FileIO io, FileScanTask task, Schema schema) {
        super(task.file().location(), task.deletes(), schema, schema);
        this.io = io;
    }

    /** Takes a row of {@link #requiredSchema}, which starts with the table's columns. */
    boolean contains(StructLike row) {
        return (hasPosDeletes() && deletedRowPositions().isDeleted(pos(row)))
                || !eqDeletedRowFilter().test(row);
    }

    @Override
    public StructLikeSet loadEqualityDeletes(Iterable<DeleteFile> files, Schema projection) {
        StructLikeSet deleted = StructLikeSet.create(projection.asStruct());
        files.forEach(
                file -> ParquetRows.read(io.newInputFile(file), projection, Expressions.alwaysTrue(), deleted::add));
        return deleted;
    }

    @Override
    public PositionDeleteIndex loadPositionDeletes(Iterable<DeleteFile> files, CharSequence dataFile) {
        PositionDeleteIndex deleted = Deletes.toPositionIndex(CloseableIterable.empty());
        for (DeleteFile file : files) {
            ParquetRows.read(io.newInputFile(file), POSITIONS, Expressions.alwaysTrue(), row -> {
                if (row.get(0, String.class).contentEquals(dataFile)) {
                    deleted.delete(row.get(1, Long.class));
                }
            });
        }
        return deleted;
    }

    @Override
    protected DeleteLoader newDeleteLoader() {
        return this;
    }

    @Override
    protected StructLike asStructLike(StructLike row) {
        return row;
    }

    @Override
    protected InputFile getInputFile(String location) {
        return io.newInputFile(location);
    }
}
