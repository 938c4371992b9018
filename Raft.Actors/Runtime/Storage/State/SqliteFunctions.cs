using System.Runtime.InteropServices;
using SQLitePCL;

namespace Raft.Actors.Storage.State;

/// <summary>The functions of SQLite that our layers over its files need, and SQLitePCL does not have.</summary>
internal sealed record SqliteFunctions(
    SqliteFunctions.FindCall FindSystem, SqliteFunctions.RegisterCall RegisterSystem,
    SqliteFunctions.FindCall DatabaseOf, SqliteFunctions.ControlCall Control)
{
    private const string Shipped = "e_sqlite3";
    private const string Find = "sqlite3_vfs_find", Register = "sqlite3_vfs_register";
    private const string Database = "sqlite3_database_file_object", FileControl = "sqlite3_file_control";

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate nint FindCall(nint name);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int RegisterCall(nint system, int isDefault);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int ControlCall(sqlite3 database, nint schema, int operation, ref nint argument);

    /// <summary>Those of the SQLite that this process uses, or null if it hides them.</summary>
    public static SqliteFunctions? OfProcess()
    {
        // A native program contains this library and exports nothing of it. Only an import finds its functions.
        if (raw.GetNativeLibraryName() == Shipped)
            return new(FindShipped, RegisterShipped, DatabaseOfShipped, ControlShipped);
        return NativeLibrary.TryLoad(raw.GetNativeLibraryName(), typeof(raw).Assembly, null, out var library)
            && NativeLibrary.TryGetExport(library, Find, out var find)
            && NativeLibrary.TryGetExport(library, Register, out var register)
            && NativeLibrary.TryGetExport(library, Database, out var database)
            && NativeLibrary.TryGetExport(library, FileControl, out var control)
            ? new(
                Marshal.GetDelegateForFunctionPointer<FindCall>(find),
                Marshal.GetDelegateForFunctionPointer<RegisterCall>(register),
                Marshal.GetDelegateForFunctionPointer<FindCall>(database),
                Marshal.GetDelegateForFunctionPointer<ControlCall>(control))
            : null;
    }

    [DllImport(Shipped, EntryPoint = Find, CallingConvention = CallingConvention.Cdecl)]
    private static extern nint FindShipped(nint name);

    [DllImport(Shipped, EntryPoint = Register, CallingConvention = CallingConvention.Cdecl)]
    private static extern int RegisterShipped(nint system, int isDefault);

    [DllImport(Shipped, EntryPoint = Database, CallingConvention = CallingConvention.Cdecl)]
    private static extern nint DatabaseOfShipped(nint name);

    [DllImport(Shipped, EntryPoint = FileControl, CallingConvention = CallingConvention.Cdecl)]
    private static extern int ControlShipped(sqlite3 database, nint schema, int operation, ref nint argument);
}
