namespace Raft.Actors.Protocol;

/// <summary>
/// The key-value store has applied a command whose result is too large for the memory. Only a command from before
/// feature level 4 can have one. A node of 0.1.0 may have had room for it, so the sessions and the hash of this node
/// must go on as if it had kept the result.
/// </summary>
/// <param name="bytes">The size of the result.</param>
/// <param name="checksum">Its checksum.</param>
internal sealed class ResultDroppedException(long bytes, uint checksum)
    : Exception($"the command was applied, but its result has at least {bytes} bytes and was dropped")
{
    /// <summary>What <see cref="Crc32C.Append"/> would give for a checksum and the result.</summary>
    public uint AppendTo(uint earlier) => Crc32C.Rebase(checksum, earlier, bytes);
}
