using System.Runtime.InteropServices;
using System.Text;
using Raft.Actors.Storage;

namespace Raft.Specs.Tools.Chaos.Power;

internal enum ChangeKind { Open, Write, Resize, Sync, FailedSync, Folder, Delete, Rename, Link }

internal enum DiskFault { None, Sync, Write, Full }

/// <summary>A call that has changed a file, or opened one.</summary>
/// <param name="Kind">The call.</param>
/// <param name="File">Its descriptor.</param>
/// <param name="Number">An offset, a length, or the position at which a sync began.</param>
/// <param name="Bytes">What it wrote, or its paths below the root, each on a line.</param>
internal sealed record DiskChange(ChangeKind Kind, int File, int Number, byte[] Bytes)
{
    public string[] Paths => Encoding.UTF8.GetString(Bytes).Split('\n');
}

/// <summary>Records the changes of this process below a folder. It needs the preloaded <c>recorder.c</c>.</summary>
internal sealed class Recorder
{
    private const string Library = "libc";
    private const int HeadBytes = 4 * sizeof(long);

    private readonly int _tape;

    public Recorder(string root) => _tape = StartTape(TextOf(root)) is >= 0 and var tape
        ? tape
        : throw new InvalidOperationException("too many recordings run at once");

    /// <summary>The number of changes so far.</summary>
    public int Position => EventsOf(_tape);

    /// <summary>Without this, the imports from libc would pass the preloaded functions.</summary>
    public static void Attach()
    {
        foreach (var type in new[] { typeof(DurableFile), typeof(Recorder) })
            NativeLibrary.SetDllImportResolver(
                type.Assembly, (name, _, _) => name == Library ? NativeLibrary.GetMainProgramHandle() : 0);
    }

    /// <summary>Makes calls fail, in the place of the last fault.</summary>
    /// <param name="fault">Which calls.</param>
    /// <param name="victim">A part of their path.</param>
    /// <param name="spared">How many succeed first.</param>
    /// <param name="count">How many fail.</param>
    public void Fail(DiskFault fault, string victim, int spared, int count) =>
        _ = SetFault(_tape, fault, TextOf(victim), spared, count);

    /// <summary>Ends the fault. Returns whether a call has failed.</summary>
    public bool Mend() => SetFault(_tape, DiskFault.None, TextOf(""), 0, 0) > 0;

    public List<DiskChange> Stop()
    {
        var tape = StopTape(_tape, out var length);
        List<DiskChange> changes = [];
        for (var at = tape; at < tape + length; at += HeadBytes + changes[^1].Bytes.Length)
        {
            var head = new long[HeadBytes / sizeof(long)];
            Marshal.Copy(at, head, 0, head.Length);
            changes.Add(new DiskChange((ChangeKind)head[0], (int)head[1], (int)head[2], new byte[head[3]]));
            Marshal.Copy(at + HeadBytes, changes[^1].Bytes, 0, (int)head[3]);
        }

        Free(tape);
        return changes;
    }

    private static byte[] TextOf(string text) => Encoding.UTF8.GetBytes(text + '\0');

    [DllImport(Library, EntryPoint = "recorder_start")]
    private static extern int StartTape(byte[] root);

    [DllImport(Library, EntryPoint = "recorder_events")]
    private static extern int EventsOf(int tape);

    [DllImport(Library, EntryPoint = "recorder_fail")]
    private static extern int SetFault(int tape, DiskFault fault, byte[] victim, int spared, int count);

    [DllImport(Library, EntryPoint = "recorder_stop")]
    private static extern nint StopTape(int tape, out nint length);

    [DllImport(Library, EntryPoint = "free")]
    private static extern void Free(nint bytes);
}
