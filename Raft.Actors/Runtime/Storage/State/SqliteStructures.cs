using System.Runtime.InteropServices;

namespace Raft.Actors.Storage.State;

/// <summary>
/// Replaces functions in the structures through which SQLite uses files (https://www.sqlite.org/c3ref/io_methods.html).
/// </summary>
internal static class SqliteStructures
{
    public const int StructureVersion = 3;

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int CloseCall(nint file);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int TransferCall(nint file, nint bytes, int length, long offset);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int TruncateCall(nint file, long length);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int SyncCall(nint file, int flags);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int SizeCall(nint file, nint size);

    /// <summary>Whether a file is open, and its table has all functions of this version.</summary>
    public static bool HasAllFunctions(nint file) =>
        file != 0 && Marshal.ReadIntPtr(file) is not 0 and var table && Marshal.ReadInt32(table) >= StructureVersion;

    /// <summary>Copies a structure. The copy is never freed.</summary>
    public static nint CopyOf(nint structure, int words)
    {
        var (copy, content) = (Marshal.AllocHGlobal(words * nint.Size), new nint[words]);
        Marshal.Copy(structure, content, 0, words);
        Marshal.Copy(content, 0, copy, words);
        Marshal.WriteInt32(copy, StructureVersion);
        return copy;
    }

    /// <summary>Replaces a function in a structure, and returns the one that was there.</summary>
    public static T Swap<T>(nint structure, int word, T function)
        where T : Delegate
    {
        var before = Marshal.GetDelegateForFunctionPointer<T>(Marshal.ReadIntPtr(structure, word * nint.Size));
        Marshal.WriteIntPtr(structure, word * nint.Size, Marshal.GetFunctionPointerForDelegate(function));
        return before;
    }
}
