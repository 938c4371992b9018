namespace Raft.Actors.Driver;

/// <summary>
/// The images that stay open during a transfer. They are closed when the node stops, because its process may go on:
/// Windows does not move or delete a folder with an open file, and a buffer must not reach the next node's file later.
/// </summary>
internal sealed class OpenImages
{
    private readonly List<Stream> _open = [];
    private int _users;
    private bool _isStopped;

    public OpenImages(CancellationToken stopped) => stopped.Register(() => Use(() => _isStopped = true));

    /// <summary>Runs work with the images. If the node stops meanwhile, the last such work closes them.</summary>
    public void Use(Action work)
    {
        lock (_open)
            _users++;
        try
        {
            work();
        }
        finally
        {
            lock (_open)
            {
                if (--_users == 0 && _isStopped)
                    Array.ForEach([.. _open], Close);
            }
        }
    }

    /// <summary>Adds an image that work in <see cref="Use"/> has opened, and returns it.</summary>
    public Stream Add(Stream image)
    {
        lock (_open)
            _open.Add(image);
        return image;
    }

    /// <summary>Closes an image, if there is one.</summary>
    public void Close(Stream? image)
    {
        if (image is null)
            return;
        lock (_open)
            _open.Remove(image);
        try
        {
            image.Dispose();
        }
        catch (IOException)
        {
            // Flushing the buffer failed, as on a full disk. Only a partly received image has buffered bytes, and the
            // leader resends them.
        }
    }
}
