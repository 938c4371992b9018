using System.Runtime.InteropServices;
using static Raft.Actors.Storage.State.SqliteStructures;

namespace Raft.Actors.Storage.State;

/// <summary>The usual functions of a kind of file, and a table in which those of a layer replace them.</summary>
internal sealed class FileMethods
{
    /// <summary>The size of a table: its version, and 18 functions.</summary>
    public const int Words = 1 + 18;

    public FileMethods(nint usual, CloseCall close, TransferCall read, TransferCall write, TruncateCall truncate)
    {
        Table = CopyOf(usual, Words);
        (Close, Read) = (Swap(Table, 1, close), Swap(Table, 2, read));
        (Write, Truncate) = (Swap(Table, 3, write), Swap(Table, 4, truncate));
        Sync = Marshal.GetDelegateForFunctionPointer<SyncCall>(Marshal.ReadIntPtr(usual, 5 * nint.Size));
    }

    public nint Table { get; }

    public CloseCall Close { get; }

    public TransferCall Read { get; }

    public TransferCall Write { get; }

    public TruncateCall Truncate { get; }

    public SyncCall Sync { get; }
}
