package dev.dispatch.center.process;

import java.awt.image.BufferedImage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageTypeSpecifier;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.metadata.IIOMetadata;
import javax.imageio.metadata.IIOMetadataNode;
import javax.imageio.stream.ImageOutputStream;

/**
 * Writes screenshots of one size as a looping GIF, in real time. A frame holds only the changed pixels, which keeps the
 * file small.
 */
final class Animation {
    private static final long LAST_FRAME_MILLIS = 2_000;

    private final List<byte[]> screenshots = new ArrayList<>();
    private final List<Long> times = new ArrayList<>();

    void add(byte[] png, long atMillis) {
        screenshots.add(png);
        times.add(atMillis);
    }

    void write(Path file) throws IOException {
        List<BufferedImage> images = new ArrayList<>();
        for (byte[] png : screenshots) {
            images.add(ImageIO.read(new ByteArrayInputStream(png)));
        }
        int last = images.size() - 1;
        int width = images.get(0).getWidth();
        int height = images.get(0).getHeight();
        Palette palette = new Palette(pixels(images.get(0)), pixels(images.get(last / 2)), pixels(images.get(last)));
        ImageWriter writer = ImageIO.getImageWritersByFormatName("gif").next();
        ImageWriteParam options = writer.getDefaultWriteParam();
        options.setProgressiveMode(ImageWriteParam.MODE_DISABLED);
        try (OutputStream bytes = Files.newOutputStream(file);
                ImageOutputStream output = ImageIO.createImageOutputStream(bytes)) {
            writer.setOutput(output);
            writer.prepareWriteSequence(null);
            int[] shown = new int[width * height];
            for (int index = 0; index <= last; index++) {
                int[] next = pixels(images.get(index));
                BufferedImage frame =
                        new BufferedImage(width, height, BufferedImage.TYPE_BYTE_INDEXED, palette.model());
                frame.getRaster().setPixels(0, 0, width, height, changes(shown, next, palette));
                IIOMetadata metadata = writer.getDefaultImageMetadata(new ImageTypeSpecifier(frame), options);
                IIOMetadataNode root = new IIOMetadataNode(metadata.getNativeMetadataFormatName());
                root.appendChild(showFor(index == last ? LAST_FRAME_MILLIS : times.get(index + 1) - times.get(index)));
                if (index == 0) {
                    root.appendChild(loopForever());
                }
                metadata.mergeTree(root.getNodeName(), root);
                writer.writeToSequence(new IIOImage(frame, null, metadata), options);
                shown = next;
            }
            writer.endWriteSequence();
        }
    }

    private static int[] pixels(BufferedImage image) {
        return image.getRGB(0, 0, image.getWidth(), image.getHeight(), null, 0, image.getWidth());
    }

    private static int[] changes(int[] shown, int[] next, Palette palette) {
        int[] indexes = new int[next.length];
        for (int pixel = 0; pixel < next.length; pixel++) {
            indexes[pixel] = next[pixel] == shown[pixel] ? Palette.TRANSPARENT : palette.indexOf(next[pixel]);
        }
        return indexes;
    }

    private static IIOMetadataNode showFor(long millis) {
        IIOMetadataNode control = new IIOMetadataNode("GraphicControlExtension");
        control.setAttribute("delayTime", "" + millis / 10);
        control.setAttribute("disposalMethod", "doNotDispose");
        control.setAttribute("userInputFlag", "FALSE");
        control.setAttribute("transparentColorFlag", "TRUE");
        control.setAttribute("transparentColorIndex", "" + Palette.TRANSPARENT);
        return control;
    }

    private static IIOMetadataNode loopForever() {
        IIOMetadataNode loop = new IIOMetadataNode("ApplicationExtension");
        loop.setAttribute("applicationID", "NETSCAPE");
        loop.setAttribute("authenticationCode", "2.0");
        loop.setUserObject(new byte[] {1, 0, 0});
        IIOMetadataNode extensions = new IIOMetadataNode("ApplicationExtensions");
        extensions.appendChild(loop);
        return extensions;
    }
}
