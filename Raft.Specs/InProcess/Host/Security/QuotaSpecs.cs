using System.Text;
using Raft.Actors.Machines;
using Raft.Host.Store;
using Raft.Host.Users;
using Raft.Specs.InProcess.Host.Fixtures;
using Raft.Specs.Tools.Fixtures;

namespace Raft.Specs.InProcess.Host.Security;

/// <summary>The limit of bytes for the keys with a prefix.</summary>
public class QuotaSpecs
{
    private readonly UserView _view = new(new LocalUsers());
    private readonly IStateMachine _machine;
    private long _index;

    public QuotaSpecs() => _machine = new HostMachine(new KeyValueMachine(), _view);

    [Fact]
    public void A_write_that_exceeds_a_quota_is_refused_with_the_quota_and_the_others_are_not()
    {
        Set("a/", 10);

        Assert.IsType<KeyValueAnswer.Written>(Put("a/1", 7));
        Assert.Equal(new KeyValueAnswer.OverQuota("a/", 10), Put("a/2", 0));
        Assert.IsType<KeyValueAnswer.Written>(Put("b/2", 1000));
        Assert.IsType<KeyValueAnswer.Written>(Put("a/1", 6));
        Assert.Equal(new KeyValueAnswer.OverQuota("a/", 10), Put("a/1", 8));
        Assert.Equal(9, Used("a/"));
    }

    [Fact]
    public void Deletes_and_smaller_values_are_accepted_over_the_quota()
    {
        Put("a", 100);
        Put("b", 100);
        Set("", 50);

        Assert.Equal(202, Used(""));
        Assert.IsType<KeyValueAnswer.Written>(Put("a", 60));
        Apply(new KeyValueCommand.Delete("b"));
        Apply(new KeyValueCommand.Delete("b"));
        Assert.Equal(61, Used(""));
        Apply(new KeyValueCommand.Delete("a"));
        Assert.IsType<KeyValueAnswer.Written>(Put("c", 49));
    }

    [Fact]
    public void The_used_bytes_equal_the_stored_bytes_after_any_commands_and_a_snapshot()
    {
        var random = new Random(7);
        Set("", 4000);
        Set("1", 300);
        for (var i = 0; i < 3000; i++)
        {
            var key = $"{random.Next(20)}";
            Apply(random.Next(4) switch
            {
                0 => new KeyValueCommand.Delete(key),
                1 => new KeyValueCommand.CompareAndPut(key, new byte[random.Next(90)], random.Next(2)),
                _ => new KeyValueCommand.Put(key, new byte[random.Next(400)]),
            });
        }
        var used = (Used(""), Used("1"));
        using var image = new MemoryStream();
        _machine.Capture().WriteTo(image);
        image.Position = 0;

        // An image has the quotas. The machine counts the used bytes again.
        _machine.Restore(image, _index);

        Assert.Equal(used, (Used(""), Used("1")));
        Assert.InRange(used.Item1, 1, 4000);
        Assert.InRange(used.Item2, 1, 300);
    }

    [Fact]
    public async Task The_answer_names_the_quota_that_a_write_would_exceed()
    {
        await using var server = await SecuredServer.Start(settings => settings, new LocalUsers().Administration);
        var nodes = server.Address.ToString();

        Assert.Equal(
            new CliRun(0, "a/\t0B of 10KiB\n", ""), await CliRun.Run("quota", "set", "a/", "10KiB", "--nodes", nodes));
        Assert.Equal(
            new CliRun(0, "a/\t0B of 3000000000B\n", ""),
            await CliRun.Run("quota", "set", "a/", "3000000000", "--nodes", nodes));
        Assert.Equal(new CliRun(0, "", ""), await CliRun.Run("quota", "remove", "a/", "--nodes", nodes));
        Assert.Equal(
            new CliRun(1, "", "raft: There is no quota for 'a/'.\n"),
            await CliRun.Run("quota", "remove", "a/", "--nodes", nodes));
        Assert.Equal(
            new CliRun(2, "", "raft: much: must be a size such as 500KiB, 10MiB or 2GiB\n"),
            await CliRun.Run("quota", "set", "a/", "much", "--nodes", nodes));

        server.Store.Always = LocalStore.Committed(1, new KeyValueAnswer.OverQuota("a/", 10));
        var (status, body) = await server.Send("PUT", "/v1/kv/a/1");
        Assert.Equal(507, status);
        Assert.Contains("\"outcome\":\"notCommitted\"", body, StringComparison.Ordinal);
        Assert.Contains("may use 10 bytes together", body, StringComparison.Ordinal);
    }

    private void Set(string prefix, long bytes) =>
        _machine.Apply(new(++_index, 1), UserJson.Encode(new UserCommand.SetQuota(prefix, bytes)));

    private long Used(string prefix) => _view.Quotas.Single(use => use.Quota.Prefix == prefix).Used;

    private KeyValueAnswer Put(string key, int bytes) =>
        Apply(new KeyValueCommand.Put(key, Encoding.ASCII.GetBytes(new string('x', bytes))));

    private KeyValueAnswer Apply(KeyValueCommand command) =>
        KeyValueCodec.DecodeAnswer(_machine.Apply(new(++_index, 1), KeyValueCodec.Encode(command)));
}
