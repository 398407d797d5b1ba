package io.flotilla.iceberg.parquet;

import com.github.luben.zstd.Zstd;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import net.jpountz.lz4.LZ4Factory;
import org.apache.parquet.bytes.BytesInput;
import org.apache.parquet.compression.CompressionCodecFactory.BytesInputCompressor;
import org.apache.parquet.hadoop.metadata.CompressionCodecName;
import org.xerial.snappy.Snappy;

/** Compresses pages with the broker's own libraries, since Parquet's codecs need Hadoop. Thread-safe. */
final class Codecs {
    /** The fastest ordinary level: brokers share their CPUs with producers, and engines compress again when they merge files. */
    private static final int ZSTD_LEVEL = 1;

    static final BytesInputCompressor ZSTD = new BytesInputCompressor() {
        @Override
        public BytesInput compress(BytesInput page) throws IOException {
            byte[] bytes = new byte[Math.toIntExact(page.size())];
            page.writeAllTo(
                    new ByteBufOutputStream(Unpooled.wrappedBuffer(bytes).clear()));
            return BytesInput.from(Zstd.compress(bytes, ZSTD_LEVEL));
        }

        @Override
        public CompressionCodecName getCodecName() {
            return CompressionCodecName.ZSTD;
        }

        @Override
        public void release() {}
    };

    private Codecs() {}

    static BytesInput decompress(CompressionCodecName codec, byte[] page, int size) throws IOException {
        if (size == 0) {
            return BytesInput.empty();
        }
        return BytesInput.from(
                switch (codec) {
                    case UNCOMPRESSED -> page;
                    case ZSTD -> Zstd.decompress(page, size);
                    case SNAPPY -> Snappy.uncompress(page);
                    case LZ4_RAW -> LZ4Factory.safeInstance().safeDecompressor().decompress(page, size);
                    case GZIP -> {
                        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(page))) {
                            yield in.readNBytes(size);
                        }
                    }
                    default ->
                        throw new IOException("Flotilla cannot read Parquet files compressed with " + codec
                                + "; rewrite them with zstd, snappy or gzip");
                });
    }
}
