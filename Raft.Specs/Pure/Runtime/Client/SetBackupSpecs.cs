using Raft.Actors.Client;
using Raft.Specs.Pure.Groups.Shards;

namespace Raft.Specs.Pure.Runtime.Client;

/// <summary>The file of a set's backup.</summary>
public sealed class SetBackupSpecs
{
    [Fact]
    public void Any_change_to_the_file_of_a_set_is_refused()
    {
        var shell = new SetShell(1);
        for (var host = 0; host < SetShell.Hosts; host++)
            shell.Start(host);
        shell.Work(isPromised: true);
        var (file, random) = (SetShell.Pack(shell.Backups()), new Random(1));
        Check(file);

        for (var round = 0; round < 500; round++)
        {
            var (at, flipped) = (random.Next(SetBackup.FirstLine.Length, file.Length), file.ToArray());
            flipped[at] ^= (byte)(1 << random.Next(8));
            byte[][] changed = [flipped, file[..at], [.. file[..at], .. file[(at + 1)..]], [.. file, .. file[at..]]];
            Assert.All(changed, one => Assert.Throws<InvalidDataException>(() => Check(one)));
        }

        static void Check(byte[] bytes)
        {
            var set = SetBackup.Open(new MemoryStream(bytes));
            foreach (var part in set.Parts)
                set.Read(part).Dispose();
        }
    }
}
