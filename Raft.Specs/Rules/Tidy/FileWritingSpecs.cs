using Mono.Cecil;
using static Raft.Specs.Rules.Tidy.TidySpecs;

namespace Raft.Specs.Rules.Tidy;

/// <summary>
/// What must survive a power failure is written by <c>DurableFile</c>, and SQLite is set up in one place. Any other
/// file that changes the disk needs a reason here.
/// </summary>
[Collection(nameof(CompiledCode))]
public sealed class FileWritingSpecs
{
    // Each is the beginning of a member's name.
    private static readonly string[] Opens =
        ["FileStream::.ctor", "File::Open(", "File::OpenHandle", "FileInfo::Open(", "OwnFile::Open"];

    private static readonly string[] Deletes =
        ["File::Delete", "Directory::Delete", "FileSystemInfo::Delete", "FileInfo::Delete", "DirectoryInfo::Delete"];

    private static readonly string[] Folders = ["Directory::Create", "DirectoryInfo::Create", "OwnFile::MakeFolder"];

    private static readonly string[] Sqlite = ["SqliteConnection::.ctor", "raw::sqlite3_open"];

    private static readonly string[] Changes =
    [
        .. Opens, .. Deletes, .. Folders, .. Sqlite, "File::Write", "File::Append", "File::Create", "File::Copy",
        "File::Move", "File::Replace", "File::OpenWrite", "FileInfo::Create", "FileInfo::Append", "FileInfo::CopyTo",
        "FileInfo::MoveTo", "FileInfo::Replace", "FileInfo::OpenWrite", "Directory::Move", "DirectoryInfo::MoveTo",
        "StreamWriter::.ctor(String", "FileStream::Flush(Boolean", "RandomAccess::FlushToDisk", "NativeFiles::",
    ];

    private static readonly (string Path, string[] Members)[] Allowed =
    [
        // The one way
        ("/DurableFile.cs", Changes), ("/NativeFiles.cs", Changes), ("/OwnFile.cs", [.. Opens, .. Folders, .. Deletes]),
        ("/SqliteFile.cs", Sqlite), ("/CheckedFiles.cs", Sqlite),
        ("/RecordTable.cs", Sqlite),            // only reads
        ("/ExportDatabase.cs", Sqlite),         // fills a DurableFile.UnfinishedFile
        // These only read.
        ("/WriteAheadLog.cs", Opens), ("/BackupOptions.cs", Opens), ("/OpenedFile.cs", ["NativeFiles::IdentityOf"]),
        ("/UnlockedJournal.cs", Opens), ("/RollbackJournal.cs", Opens),
        ("/Disks.cs", ["NativeFiles::IdentityOf"]),
        ("/JournalMove.cs", ["NativeFiles::Followed", "NativeFiles::IdentityOf", "NativeFiles::get_AnyIdentity"]),
        // An image counts only after DurableFile.Complete, and a start deletes those that no snapshot has.
        ("/ImageFolder.cs", [.. Opens, .. Deletes]),
        // The archive backs no promise, and the audit log may lose its last lines.
        ("/ArchiveFolder.cs", [.. Opens, .. Deletes, .. Folders]), ("/AuditLog.cs", Opens),
        // An old backup that returns is deleted again.
        ("/BackupFolder.cs", Deletes),
        // These files end with their process.
        ("/FileLock.cs", [.. Opens, "NativeFiles::TryLock"]), ("/PluginImages.cs", [.. Opens, .. Deletes]),
        ("/OfflineNode.cs", [.. Folders, .. Deletes, "File::Copy"]), ("/LatestRecords.cs", Sqlite),
        ("/SpoolFolder.cs", [.. Opens, .. Deletes]), ("Raft.Host/Bench/", Changes), ("Raft.Host/Demo/", Changes),
        // The logs of exercises
        ("Raft.Host/Course/Lab/", Changes),
    ];

    [Fact]
    public void Only_DurableFile_changes_files_that_must_last() => Nothing(
        from code in CompiledCode.Shipped
        where code.Module.Name != "Raft.TestKit.dll" && code.Module.Name != "Raft.Specs.dll"
        from type in code.Types
        from member in ChangesBy(type)
        let path = CompiledCode.PathOf(type)!
        where !Allowed.Any(one => path.Contains(one.Path, StringComparison.Ordinal) && IsIn(one.Members, member))
        select $"{path} uses {member}");

    [Fact]
    public void The_check_sees_the_ways_that_have_lost_data()
    {
        var planted = CompiledCode.Of("Raft.Specs").Module.GetType($"{typeof(FileWritingSpecs)}/{nameof(Planted)}");

        Assert.Equal(
            ["Directory::CreateDirectory(String", "FileStream::Flush(Boolean", "File::Move(String"],
            ChangesBy(planted));
    }

    private static IEnumerable<string> ChangesBy(TypeDefinition type) => CompiledCode.MembersUsedBy(type)
        .OfType<MethodReference>()
        .Select(one => $"{one.DeclaringType.Name}::{one.Name}({one.Parameters.FirstOrDefault()?.ParameterType.Name}")
        .Where(member => IsIn(Changes, member)).Distinct();

    private static bool IsIn(string[] members, string member) =>
        members.Any(start => member.StartsWith(start, StringComparison.Ordinal));

    private static class Planted
    {
        public static void Write(FileStream file)
        {
            Directory.CreateDirectory("folder");
            file.Flush(flushToDisk: true);
            File.Move(file.Name, "folder/file");
        }
    }
}
