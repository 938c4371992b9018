using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Receives the snapshot that a leader sends. It writes the image as it arrives, and makes it durable once, when it is
/// complete. So a power failure during the transfer can damage the image. Its checksum shows that, and the leader sends
/// it again.
/// </summary>
internal sealed class SnapshotInstaller(
    INodeState node, INodeThread thread, IImageStore images, OpenImages open, ImageNumbers numbers,
    DiskWarnings warnings)
{
    private List<ImagePart> _parts = [];
    private Stream? _image;                     // only the thread that writes uses it
    private long _index;                        // of the snapshot that the node is receiving
    private int _transfer;
    private bool _isWriting;

    /// <summary>The number of the image that the node is receiving, or 0.</summary>
    public long Number { get; private set; }

    /// <summary>Why the last part of a leader's tables was not stored, or null.</summary>
    public string? Refusal { get; private set; }

    /// <summary>
    /// Finds the part of an image that arrived before a restart, so that the transfer can continue. Deletes all other
    /// images. This method blocks.
    /// </summary>
    /// <param name="after">An image that ends at this index or before it is not needed.</param>
    public SnapshotAssembly? Resume(long after)
    {
        if (images.Resume(numbers.Used) is not var (number, header, written))
            return null;
        if (header.Index <= after || written.Length > header.SizeBytes)
        {
            written.Dispose();
            images.Delete(number);
            return null;
        }

        (Number, _index) = (number, header.Index);
        numbers.Found(number);
        SnapshotAssembly? received = null;
        open.Use(() =>
        {
            _image = open.Add(written);
            written.Position = 0;
            received = new SnapshotAssembly(header, written.Length, Crc32C.Of(written));
        });
        return received;
    }

    /// <summary>Writes the next part of the image.</summary>
    public void Add(ImagePart part)
    {
        if (part.Offset == 0)
        {
            _transfer++;
            _index = part.Header!.Index;
            _parts.Clear();                     // of another image
        }

        _parts.Add(part);
        if (!_isWriting)
            Write();
    }

    /// <summary>Ends the transfer, and keeps the image.</summary>
    public void Finish()
    {
        open.Close(_image);
        (_image, Number, Refusal) = (null, 0, null);
        _transfer++;                            // the leader may have repeated the end of the image
    }

    /// <summary>
    /// Deletes the part of an image that the node no longer needs, because a new leader has sent the entries instead.
    /// </summary>
    public void DeleteIfCovered(long commitIndex)
    {
        if (Number == 0 || _isWriting || _index > commitIndex)
            return;
        var number = Number;
        Finish();
        numbers.Delete(number);
    }

    private void Write()
    {
        if (Number == 0)
            Number = numbers.Next();
        var (number, parts, transfer) = (Number, _parts, _transfer);
        (_parts, _isWriting) = ([], true);
        long? ownTableBytes = node.Abilities.WritesResults ? node.Applier.StateBytes : null;
        thread.Background(() => open.Use(() => Write(number, parts, ownTableBytes)), failure =>
        {
            _isWriting = false;
            Refusal = ownTableBytes is null ? null : failure?.Message;
            if (transfer == _transfer && failure is not null)
                _parts.Clear();
            if (_parts.Count > 0)
                Write();
            if (transfer != _transfer)
                return null;                    // another image has begun since, also a second one of the same snapshot
            var last = parts[^1];
            if (failure is null)
                return new PartStored(last.Header!, last.End);
            warnings.Warn("The leader's snapshot cannot be stored. The leader sends it again", failure);
            return new PartStored(last.Header!, PartStored.Failed);
        });
    }

    private void Write(long number, List<ImagePart> parts, long? ownTableBytes)
    {
        foreach (var part in parts)
        {
            if (part.Offset == 0)
            {
                open.Close(_image);
                _image = null;
                _image = open.Add(images.Create(number, part.Header));
            }

            if (_image is null)
                throw new IOException("the beginning of the image was not stored");
            var size = part.Header!.SizeBytes;
            if (ownTableBytes is { } own)
                DiskPlan.CheckReceiving(images.MeasureFreeBytes(), size, part.Offset, own);
            _image.Position = part.Offset;
            _image.Write(part.Data.Span);
            ImageProgress.Report(thread, "Receiving the leader's state", part.Offset, part.End, size);
        }

        if (parts[^1].End == parts[^1].Header!.SizeBytes)
            images.Complete(number, _image!);
    }
}
