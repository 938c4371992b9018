namespace Raft.Actors.Machines;

// The hashes of the key-value store.
public sealed partial class KeyValueMachine
{
    /// <inheritdoc/>
    /// <remarks>The first call after a restore reads all items. Later ones cost the same for any size.</remarks>
    public ulong StateHash => _store.Hash;

    /// <summary>
    /// The hash of all keys at a revision, and that revision; 0 means the present one. Null if the store does not have
    /// the revision. Any thread may call this.
    /// </summary>
    internal (ulong Hash, long Revision)? HashAt(long revision)
    {
        Func<ulong>? hash;
        lock (_gate)
            (hash, revision) = (_isReplacing ? null : _store.HashAt(revision), revision == 0 ? Revision : revision);
        return hash is null ? null : (hash(), revision);
    }
}
