using Raft.Actors.Consensus;
using Raft.Actors.Protocol;

namespace Raft.Actors.Driver;

/// <summary>
/// Reads the chunks of images for followers. An image stays open until no follower needs it, so the node can delete the
/// snapshot meanwhile.
/// </summary>
/// <param name="node">The node.</param>
/// <param name="thread">Its thread.</param>
/// <param name="images">The images.</param>
/// <param name="open">Those that are open.</param>
/// <param name="whole">The snapshots with whole images. Each transfer begins with the latest.</param>
internal sealed class ImageSender(
    INodeState node, INodeThread thread, IImageStore images, OpenImages open, WholeImages whole)
{
    private readonly Dictionary<SnapshotHeader, SentImage> _sent = [];

    /// <summary>Sends the chunks that a turn wants.</summary>
    public void Send(IReadOnlyList<ChunkWanted> chunks)
    {
        foreach (var chunk in chunks)
        {
            if (!_sent.TryGetValue(chunk.Snapshot, out var image))
            {
                if (whole.Latest is not { } snapshot || snapshot.Snapshot != chunk.Snapshot)
                    continue;                   // the leader sends the latest snapshot later
                _sent[chunk.Snapshot] = image = new SentImage(snapshot);
            }

            image.Wanted.Add(chunk);
        }

        if (_sent.Count == 0)
            return;
        var needed = node.Role.SentSnapshots;
        foreach (var (header, image) in _sent)
        {
            if (image.IsBusy)
                continue;
            if (!needed.Contains(header))
                Close(image);
            else if (image.Wanted.Count > 0)
                Read(image);
        }
    }

    private void Close(SentImage image)
    {
        _sent.Remove(image.Snapshot.Snapshot);
        open.Close(image.Data);
    }

    /// <summary>Reads all chunks that are wanted now, and then sends them.</summary>
    private void Read(SentImage image)
    {
        var (wanted, messages) = (image.Wanted, new List<(NodeId To, InstallSnapshot Message)>());
        (image.Wanted, image.IsBusy) = ([], true);
        thread.Background(
            () => open.Use(() =>
            {
                image.Data ??= open.Add(images.Open(image.Snapshot));
                foreach (var chunk in wanted)
                {
                    // A follower that already had the whole image and starts over has found a wrong checksum. Verify
                    // the image, because the damage may be on this disk.
                    if (chunk.Offset == 0 && image.SentTo.Remove(chunk.To))
                        IImageStore.Verify(image.Data, chunk.Snapshot);
                    if (chunk.Offset + chunk.Length == chunk.Snapshot.SizeBytes)
                        image.SentTo.Add(chunk.To);
                    messages.Add((chunk.To, Read(image.Data, chunk)));
                }
            }),
            failure =>
            {
                image.IsBusy = false;
                foreach (var (to, message) in messages)
                    thread.Send(to, message);
                if (failure is not null)
                    Failed(image, failure);
                else if (image.Wanted.Count > 0)
                    Read(image);
                return null;
            });
    }

    /// <summary>
    /// Handles an image that cannot be read. If it is no longer the latest, it was probably deleted before the read
    /// began, and the leader simply sends the newer one.
    /// </summary>
    private void Failed(SentImage image, Exception failure)
    {
        Close(image);
        if (ReferenceEquals(whole.Latest, image.Snapshot))
            whole.CannotRead(failure);
    }

    private static InstallSnapshot Read(Stream image, ChunkWanted wanted)
    {
        var data = new byte[wanted.Length];
        image.Position = wanted.Offset;
        image.ReadExactly(data);
        return new InstallSnapshot(wanted.Term, wanted.Snapshot, wanted.Offset, data, Crc32C.Of(data), wanted.Round);
    }

    private sealed class SentImage(LedgerSnapshot snapshot)
    {
        public LedgerSnapshot Snapshot => snapshot;

        public Stream? Data { get; set; }

        /// <summary>The followers for which the image was read to its end. Only the reader uses it.</summary>
        public HashSet<NodeId> SentTo { get; } = [];

        public List<ChunkWanted> Wanted { get; set; } = [];

        /// <summary>Whether another thread reads the image.</summary>
        public bool IsBusy { get; set; }
    }
}
